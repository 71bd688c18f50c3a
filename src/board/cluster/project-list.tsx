import type { VNode } from "preact";
import type { BoardProjects } from "../../model/board/details.ts";
import { ageText } from "../../model/board/text.ts";
import { usePolled } from "../data/hooks.ts";
import type { ViewProps } from "../data/scene.ts";
import { Facts } from "../details/facts.tsx";

const POLL_MS = 2000;

export function ProjectList({ scene }: ViewProps): VNode {
  const { value: projects, error } = usePolled<BoardProjects>("projects", POLL_MS);
  return (
    <>
      {error !== undefined && <p class="warning">{error}</p>}
      {projects?.length === 0 && <p>No projects yet. Deploy a Compose file with skein up.</p>}
      {projects?.map(({ name, releases }) => (
        <Facts
          key={name}
          title={name}
          rows={releases.map(({ number, atMs, author, commit, result, changes }) => ({
            name: `Release ${number}: ${result}`,
            value: [`${ageText(scene.state.nowMs - atMs)} ago by ${author}`, commit, changes]
              .filter(Boolean)
              .join("; "),
          }))}
        />
      ))}
    </>
  );
}
