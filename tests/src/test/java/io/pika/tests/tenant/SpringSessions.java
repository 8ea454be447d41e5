package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisIndexedHttpSession;
import org.springframework.session.events.AbstractSessionEvent;

/** An application with Spring Session's indexed repository and its default settings. */
final class SpringSessions {
  private SpringSessions() {}

  /** All that an application has to declare. */
  @Configuration(proxyBeanMethods = false)
  @EnableRedisIndexedHttpSession
  static class Sessions {}

  /** The repository removes a session from its user's index when it hears that the session's key was deleted or has expired. */
  static void assertIndexesAndCleansUp(String url) {
    Set<String> events = ConcurrentHashMap.newKeySet();
    try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
      context.registerBean(LettuceConnectionFactory.class,
          () -> new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(url)));
      context.register(Sessions.class);
      context.addApplicationListener((ApplicationEvent event) -> {
        if (event instanceof AbstractSessionEvent about) {
          events.add(event.getClass().getSimpleName() + " " + about.getSessionId());
        }
      });
      context.refresh();
      RedisIndexedSessionRepository repository = context.getBean(RedisIndexedSessionRepository.class);

      String deleted = create(repository, Duration.ofMinutes(30));
      String kept = create(repository, Duration.ofMinutes(30));
      assertThat(repository.findByPrincipalName("ann")).containsOnlyKeys(deleted, kept);
      String expired = create(repository, Duration.ofSeconds(1));
      repository.deleteById(deleted);

      eventually(() -> assertThat(events).as(url).contains("SessionCreatedEvent " + kept,
          "SessionDeletedEvent " + deleted, "SessionExpiredEvent " + expired));
      String index = "spring:session:index:" + FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME
          + ":ann";
      assertThat(repository.getSessionRedisOperations().opsForSet().members(index)).containsExactly(kept);
    }
  }

  private static <S extends Session> String create(FindByIndexNameSessionRepository<S> repository,
      Duration lifetime) {
    S session = repository.createSession();
    session.setMaxInactiveInterval(lifetime);
    session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ann");
    repository.save(session);
    return session.getId();
  }
}
