package io.pika.testkit.patch;

import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Applies the {@link Patches} in the JVM that runs the tests. JUnit finds it as a service. */
public final class PatchingListener implements LauncherSessionListener {
  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Patches.apply();
  }
}
