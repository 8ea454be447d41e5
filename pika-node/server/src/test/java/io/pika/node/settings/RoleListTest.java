package io.pika.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoleListTest {
  @Test
  void acceptsCommasBlanksAndAnyCase() {
    assertThat(RoleList.parse(" Storage, wal data,")).containsExactly(NodeRole.DATA, NodeRole.WAL,
        NodeRole.STORAGE);
  }

  @Test
  void refusesNoRoleUnknownRolesAndComputeWithOthers() {
    assertThat(List.of("", ",", "data,cache", "compute,gateway")).noneMatch(RoleList::isValid);
  }
}
