import type { VNode } from "preact";
import type { BoardService, Summary } from "../../model/board/messages.ts";
import { isAway, projectText, projectsOf } from "../../model/board/projects.ts";
import { figure } from "../../model/board/text.ts";
import type { ViewProps } from "../data/scene.ts";

export function ProjectCards({ scene: { state } }: ViewProps): VNode | null {
  const { summary } = state;
  const projects = projectsOf([...state.services.values()]);
  if (projects.length === 0) return null;
  return (
    <>
      <h2 class="bar part">Projects</h2>
      <ul class="project-cards">
        {projects.map(([name, services]) => (
          <li key={name} class="card">
            <p>
              <b>{name || "Without a project"}</b> <small>{projectText(summary, services)}</small>
            </p>
            <p class="chips">
              {services.map((service) => (
                <Chip key={service.id} summary={summary} service={service} />
              ))}
            </p>
          </li>
        ))}
      </ul>
    </>
  );
}

function Chip({ summary, service }: { summary: Summary; service: BoardService }): VNode {
  const { id, name, project, mode, running, desired } = service;
  const prefix = project && name.startsWith(`${project}_`) ? project.length + 1 : 0;
  const look = running === 0 ? "lost" : running < desired ? "waiting" : "running";
  return (
    <a class={`tile ${isAway(summary, service) ? "failed" : look}`} href={`#/services/${id}`}>
      <span>{name.slice(prefix)}</span>
      <span>{mode === "job" ? "job" : `${figure(running)}/${figure(desired)}`}</span>
    </a>
  );
}
