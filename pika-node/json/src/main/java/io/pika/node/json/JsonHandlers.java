package io.pika.node.json;

import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.SubCommand;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/** The handlers of the JSON commands, for the engine's registry. */
public final class JsonHandlers {
  private JsonHandlers() {}

  public static void forEachCommand(BiConsumer<Command, BiFunction<Args, KeySpace, Reply>> bind) {
    bind.accept(Command.JSON_GET, JsonReads::get);
    bind.accept(Command.JSON_MGET, JsonReads::getMany);
    bind.accept(Command.JSON_TYPE, JsonReads::type);
    bind.accept(Command.JSON_STRLEN, JsonReads::stringLength);
    bind.accept(Command.JSON_ARRLEN, JsonReads::arrayLength);
    bind.accept(Command.JSON_OBJLEN, JsonReads::objectLength);
    bind.accept(Command.JSON_OBJKEYS, JsonReads::objectKeys);
    bind.accept(Command.JSON_RESP, JsonReads::resp);
    bind.accept(Command.JSON_SET, JsonWrites::set);
    bind.accept(Command.JSON_MSET, JsonWrites::setMany);
    bind.accept(Command.JSON_MERGE, JsonWrites::merge);
    bind.accept(Command.JSON_DEL, JsonWrites::delete);
    bind.accept(Command.JSON_FORGET, JsonWrites::delete);
    bind.accept(Command.JSON_CLEAR, JsonWrites::clear);
    bind.accept(Command.JSON_NUMINCRBY, JsonScalars::increment);
    bind.accept(Command.JSON_NUMMULTBY, JsonScalars::multiply);
    bind.accept(Command.JSON_STRAPPEND, JsonScalars::append);
    bind.accept(Command.JSON_TOGGLE, JsonScalars::toggle);
    bind.accept(Command.JSON_ARRAPPEND, JsonArrays::append);
    bind.accept(Command.JSON_ARRINSERT, JsonArrays::insert);
    bind.accept(Command.JSON_ARRPOP, JsonArrays::pop);
    bind.accept(Command.JSON_ARRTRIM, JsonArrays::trim);
    bind.accept(Command.JSON_ARRINDEX, JsonArrays::indexOf);
  }

  public static void forEachSubCommand(BiConsumer<SubCommand, BiFunction<Args, KeySpace, Reply>> bind) {
    bind.accept(SubCommand.JSON_DEBUG_HELP, JsonReads::help);
    bind.accept(SubCommand.JSON_DEBUG_MEMORY, JsonReads::memory);
  }
}
