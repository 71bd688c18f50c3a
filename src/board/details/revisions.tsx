import type { VNode } from "preact";
import type { BoardRevision } from "../../model/board/details.ts";
import { ageText } from "../../model/board/text.ts";
import type { ViewProps } from "../data/scene.ts";
import { ActionButton } from "../parts/action-button.tsx";
import { Facts } from "./facts.tsx";

/** `revisions` has the current one first. */
export function Revisions({
  scene,
  id,
  revisions,
}: ViewProps & { id: string; revisions: readonly BoardRevision[] }): VNode | null {
  if (revisions.length < 2) return null;
  const rows = revisions.map(({ number, atMs, author, changes }) => {
    const when = atMs === undefined ? "" : `${ageText(scene.state.nowMs - atMs)} ago by ${author}`;
    return { name: String(number), value: [when, ...changes].filter(Boolean).join("; ") };
  });
  return (
    <>
      <Facts title="Revisions" rows={rows} />
      <div class="actions">
        {revisions.slice(1).map(({ number }) => (
          <ActionButton
            key={number}
            scene={scene}
            label={`Return to ${number}`}
            action={{ kind: "rollback", id, revision: number }}
          />
        ))}
      </div>
    </>
  );
}
