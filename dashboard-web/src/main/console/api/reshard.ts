/** Changing the slot count of a serverless table. */
export interface Reshard {
  slots: number;
  discard: boolean;
}

export interface ReshardPlan {
  /** How long the replaced state is kept. */
  keptFor: string;
  notices: { code: 'history-kept' | 'history-discarded' | 'cursors' | 'scan' | 'cross-slot-refused' | 'cross-slot-slower' | 'writers' }[];
}
