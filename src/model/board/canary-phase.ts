// An update that is not promoted yet has its phase at the start of its status message. That is
// written atomically with the spec, and every client can read it.

export const CANARY_PHASES = ["starting", "ready", "failed"] as const;
export type CanaryPhase = (typeof CANARY_PHASES)[number];

export function canaryMessage(phase: CanaryPhase, detail: string): string {
  return `canary ${phase}: ${detail}`;
}

export function canaryPhaseIn(message: string | undefined): CanaryPhase | undefined {
  if (message?.startsWith("canary ") !== true) return undefined;
  return CANARY_PHASES.find((phase) => message.startsWith(canaryMessage(phase, "")));
}
