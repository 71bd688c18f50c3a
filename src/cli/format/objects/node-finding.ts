import { describeFinding, findingParagraph } from "../../../model/node/finding-text.ts";
import { findingOf } from "../../../model/node/findings.ts";
import type { CommandContext } from "../../command.ts";
import type { Node } from "../../engine-api/node.ts";

/** Returns a paragraph for each sick node, by id. */
export async function faultsOf(
  { client, clock }: CommandContext,
  nodes: readonly Node[],
): Promise<Readonly<Record<string, string>>> {
  const peerIds = nodes
    .flatMap((node) => findingOf(node)?.symptoms ?? [])
    .flatMap((each) => each.peerIds ?? []);
  const known = peerIds.every((id) => nodes.some(({ ID }) => ID === id))
    ? nodes
    : await client.get<Node[]>("/nodes");
  const nameOf = (id: string): string =>
    known.find(({ ID }) => ID === id)?.Description.Hostname ?? id;
  return Object.fromEntries(
    nodes.flatMap((node) => {
      const finding = findingOf(node);
      return finding
        ? [
            [
              node.ID,
              findingParagraph(describeFinding(nameOf(node.ID), finding, nameOf, clock.wallMs())),
            ],
          ]
        : [];
    }),
  );
}
