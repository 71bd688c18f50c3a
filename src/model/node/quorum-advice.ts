import { listNames } from "../../base/text.ts";
import type { Procedure } from "../board/messages.ts";

export interface QuorumAdvice {
  readonly cause: string;
  readonly procedures: readonly Procedure[];
}

/** Takes the managers' names. Returns undefined if those that answer can elect a leader. */
export function quorumAdvice(
  answering: readonly string[],
  silent: readonly string[],
): QuorumAdvice | undefined {
  const missing = Math.floor((answering.length + silent.length) / 2) + 1 - answering.length;
  if (missing <= 0 || silent.length === 0) return undefined;
  const isOne = silent.length === 1;
  const [they, them, are] = isOne ? ["it", "it", "is"] : ["they", "them", "are"];
  const start = `Start ${isOne ? "it" : `at least ${missing} of them`}, or restore the network. Do not reboot the other hosts.`;
  const force = {
    text: `Make sure that ${they} ${are} off, not only cut off from here, and that nothing can start ${them} again. Then run:`,
    command: "skein swarm recover",
  };
  return {
    cause: `${listNames(silent.toSorted(), Infinity).replace(/, (?=[^,]*$)/, " and ")} ${isOne ? "does" : "do"} not answer.`,
    procedures: [
      { condition: `If ${they} will return`, steps: [{ text: start }] },
      { condition: `If ${they} ${are} lost permanently`, steps: [force] },
    ],
  };
}
