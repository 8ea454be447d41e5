package io.pika.node.storage.cache;

/** Why a block is read, which decides how it is cached. */
public enum Access {
  /** A lookup or an index page: it joins the hot set. */
  POINT,
  /** The first chunk of a scan. It joins the hot set unless it is cached already, as the next page of a long scan usually is. */
  SEEK,
  /** Cached on probation, where it cannot displace the hot set. */
  SCAN,
  /** A merge or a copy: it uses the caches but does not fill them. */
  BULK,
  /** Always downloaded. */
  VERIFY;

  public boolean fillsCache() {
    return this != BULK && this != VERIFY;
  }

  public boolean isHot() { return this == POINT || this == SEEK; }
}
