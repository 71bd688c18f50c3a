import type { VNode } from "preact";
import type { BoardProjects } from "../../model/board/details.ts";
import { ageText, compareNames } from "../../model/board/text.ts";
import { usePolled } from "../data/hooks.ts";
import type { ViewProps } from "../data/scene.ts";
import { Command } from "../parts/problems.tsx";
import { ServiceRow } from "./service-list.tsx";

const POLL_MS = 2000;
const LOOKS: Readonly<Record<string, string>> = {
  failed: "error",
  interrupted: "warning",
  canary: "warning",
};

type ProjectProps = ViewProps & BoardProjects[number];

export function ProjectList({ scene }: ViewProps): VNode {
  const { value: projects, error } = usePolled<BoardProjects>("projects", POLL_MS);
  return (
    <>
      {error !== undefined && <p class="warning">{error}</p>}
      {projects?.length === 0 && <p>No projects yet. Deploy a Compose file with skein up.</p>}
      {projects?.map((project) => (
        <Project key={project.name} scene={scene} {...project} />
      ))}
    </>
  );
}

function Project(props: ProjectProps): VNode {
  const { scene, name, serviceIds, releases } = props;
  const services = serviceIds
    .flatMap((id) => scene.state.services.get(id) ?? [])
    .sort((a, b) => compareNames(a.name, b.name));
  const canRollBack =
    releases[0]?.result === "failed" && releases.some(({ result }) => result === "succeeded");
  return (
    <div class="project">
      <h2>
        {name} {services.length === 0 && <small>down</small>}
      </h2>
      <ul class="services">
        {services.map((service) => (
          <ServiceRow key={service.id} scene={scene} service={service} />
        ))}
      </ul>
      {releases.length > 0 ? <Releases {...props} /> : <small>No releases are recorded.</small>}
      {canRollBack && <Command text={`skein compose rollback -p ${name}`} />}
    </div>
  );
}

function Releases({ scene, releases }: ProjectProps): VNode {
  return (
    <table class="facts">
      <thead>
        <tr>
          {["Release", "Result", "Changes", "Deployed"].map((text) => (
            <th>{text}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {releases.map(({ number, atMs, author, commit, result, changes }) => (
          <tr key={number}>
            <th scope="row">{number}</th>
            <td class={LOOKS[result]}>{result}</td>
            <td>
              {changes} <code>{commit}</code>
            </td>
            <td>
              {ageText(scene.state.nowMs - atMs)} ago <small>by {author}</small>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
