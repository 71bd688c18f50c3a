export interface StepJson {
  readonly Kind: "act" | "wait" | "refuse" | "done";
  readonly Name: string;
  readonly Text: string;
  readonly EngineSocket: string;
  readonly Notes?: readonly string[];
  readonly Advice?: string;
  readonly UnlockKey?: string;
  readonly EngineCount?: number;
}
