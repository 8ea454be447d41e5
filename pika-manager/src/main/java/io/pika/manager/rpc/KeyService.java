package io.pika.manager.rpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.pika.core.encryption.KeyException;
import io.pika.core.meta.MetadataException;
import io.pika.core.rpc.EncryptionProto.AdoptKeyringRequest;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.KeysReply;
import io.pika.core.rpc.EncryptionProto.TableKeysRequest;
import io.pika.core.rpc.KeyServiceGrpc;
import io.pika.manager.control.Term;
import io.pika.manager.state.table.TableRecord;
import java.util.function.Supplier;

/** Hands unwrapped keys to nodes; see encryption.proto. */
final class KeyService extends KeyServiceGrpc.KeyServiceImplBase {
  private interface Lookup {
    KeysReply in(Term term) throws KeyException;
  }

  private final Supplier<Term> terms;

  /** The supplier throws UNAVAILABLE while this manager does not lead. */
  KeyService(Supplier<Term> terms) {
    this.terms = terms;
  }

  @Override
  public void getTableKeys(TableKeysRequest request, StreamObserver<KeysReply> reply) {
    answer(reply, term -> term.keyrings().forWrites(tenant(term, request.getTable())));
  }

  @Override
  public void openKeyring(Keyring request, StreamObserver<KeysReply> reply) {
    answer(reply, term -> term.keyrings().open(request));
  }

  @Override
  public void adoptKeyring(AdoptKeyringRequest request, StreamObserver<KeysReply> reply) {
    answer(reply, term -> term.keyrings().adopt(tenant(term, request.getTable()), request.getKeyring()));
  }

  private static int tenant(Term term, int tableId) {
    TableRecord table = term.state().table(tableId);
    if (table == null) {
      throw Status.NOT_FOUND.withDescription("there is no table " + tableId).asRuntimeException();
    }
    return table.tenant();
  }

  private void answer(StreamObserver<KeysReply> reply, Lookup lookup) {
    try {
      reply.onNext(resolve(lookup));
      reply.onCompleted();
    } catch (StatusRuntimeException e) {
      reply.onError(e);
    }
  }

  private KeysReply resolve(Lookup lookup) {
    try {
      return lookup.in(terms.get());
    } catch (KeyException e) {
      return KeysReply.newBuilder().setRefusal(String.valueOf(e.getMessage())).build();
    } catch (MetadataException e) {
      throw Status.UNAVAILABLE.withDescription(e.getMessage()).asRuntimeException();
    }
  }
}
