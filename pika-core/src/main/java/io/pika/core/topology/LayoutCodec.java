package io.pika.core.topology;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.Handover;
import io.pika.core.model.Scaling;
import io.pika.core.model.SlotRange;
import io.pika.core.rpc.ComputeLayoutEntry;
import io.pika.core.rpc.ScalingEntry;
import java.util.List;

/** Converts a serverless table's layout and size to and from protobuf. */
public final class LayoutCodec {
  private LayoutCodec() {}

  public static ComputeLayoutEntry encode(ComputeLayout layout) {
    ComputeLayoutEntry.Builder entry = ComputeLayoutEntry.newBuilder().addAllPending(layout.pending())
        .addAllDeparting(encodeRanges(layout.departing()));
    layout.readers().forEach(reader -> entry.addReadersBuilder().setNode(reader.node()).setId(reader.id())
        .setReady(reader.ready()));
    layout.evictions().forEach(each -> entry.addEvictionsBuilder().setNode(each.node())
        .setToNode(each.toNode()).setReason(each.reason()));
    Handover handover = layout.handover();
    if (handover != null) {
      entry.getHandoverBuilder().setId(handover.id()).setWarming(handover.stage() == Handover.Stage.WARMING)
          .addAllTargets(encodeRanges(handover.targets())).addAllAwaited(handover.awaited())
          .setReason(handover.reason());
    }
    return entry.build();
  }

  public static ComputeLayout decode(ComputeLayoutEntry entry) {
    return new ComputeLayout(
        entry.getReadersList().stream()
            .map(each -> new ComputeLayout.Reader(each.getNode(), each.getId(), each.getReady())).toList(),
        entry.getPendingList(), entry.hasHandover() ? decode(entry.getHandover()) : null,
        decodeRanges(entry.getDepartingList()),
        entry.getEvictionsList().stream()
            .map(each -> new ComputeLayout.Eviction(each.getNode(), each.getToNode(), each.getReason()))
            .toList());
  }

  private static Handover decode(ComputeLayoutEntry.Handover entry) {
    return new Handover(entry.getId(), entry.getWarming() ? Handover.Stage.WARMING : Handover.Stage.SAVING,
        decodeRanges(entry.getTargetsList()), entry.getAwaitedList(), entry.getReason());
  }

  private static List<ComputeLayoutEntry.Range> encodeRanges(List<SlotRange> ranges) {
    return ranges.stream()
        .map(range -> ComputeLayoutEntry.Range.newBuilder().setFrom(range.from()).setTo(range.to())
            .setEpoch(range.epoch()).setNode(range.leader()).build())
        .toList();
  }

  private static List<SlotRange> decodeRanges(List<ComputeLayoutEntry.Range> entries) {
    return entries.stream()
        .map(entry -> new SlotRange(entry.getFrom(), entry.getTo(), entry.getEpoch(), entry.getNode(),
            List.of(entry.getNode())))
        .toList();
  }

  public static ScalingEntry encode(Scaling scaling) {
    return ScalingEntry.newBuilder().setMin(encode(scaling.min())).setMax(encode(scaling.max()))
        .setDesired(encode(scaling.desired())).setReason(scaling.reason()).build();
  }

  public static Scaling decode(ScalingEntry entry) {
    return new Scaling(decode(entry.getMin()), decode(entry.getMax()), decode(entry.getDesired()),
        entry.getReason());
  }

  private static ScalingEntry.Size encode(ComputeSize size) {
    return ScalingEntry.Size.newBuilder().setHalfUnits(size.halfUnits()).setReaders(size.readers())
        .setWriters(size.writers()).build();
  }

  private static ComputeSize decode(ScalingEntry.Size entry) {
    return new ComputeSize(entry.getHalfUnits(), entry.getReaders(), entry.getWriters());
  }
}
