import { existsSync, readFileSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import type { ProjectFolder } from "../projects/project-folder.ts";
import type { Host } from "../rig/host.ts";
import { DATA_PATHS } from "./project.ts";

export interface Container {
  readonly service: string;
  /** `SERVICE.N`, where N counts the service's running replicas in the order of their numbers. */
  readonly name: string;
  readonly startedAt: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The container's file system, as a path of this machine. */
  readonly root: string;
  readonly dataPaths: readonly string[];
}

interface Inspection {
  readonly State: { readonly Pid: number; readonly StartedAt: string };
  readonly Config: { readonly Labels: Readonly<Record<string, string>> };
}

/** A project under one of the two tools. It is observed through engines and disks, never through the tool. */
export class Side {
  readonly folder: ProjectFolder;
  readonly #hosts: readonly Host[];
  readonly #name: string;
  #marked: readonly Container[] = [];

  constructor(folder: ProjectFolder, hosts: readonly Host[]) {
    this.folder = folder;
    this.#hosts = hosts;
    this.#name = basename(folder.path);
  }

  async write(files: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, text] of Object.entries(files)) await this.folder.write(name, text);
  }

  async containers(): Promise<readonly Container[]> {
    const found = [];
    for (const host of this.#hosts) {
      for (const id of await host.containerIds({ label: [`repository=${this.#name}`] })) {
        const { State, Config } = await host.getJson<Inspection>(`/containers/${id}/json`);
        const { Labels: labels } = Config;
        const [
          ,
          service = labels["com.docker.compose.service"] ?? "",
          number = labels["com.docker.compose.container-number"],
        ] = labels["com.docker.swarm.task.name"]?.split(/[_.]/) ?? [];
        const root = `/proc/${State.Pid}/root`;
        found.push({ service, number: Number(number), labels, root, startedAt: State.StartedAt });
      }
    }
    return found
      .sort((a, b) => a.service.localeCompare(b.service) || a.number - b.number)
      .map((each, index, all) => ({
        ...each,
        name: `${each.service}.${index + 1 - all.findIndex(({ service }) => service === each.service)}`,
        dataPaths: DATA_PATHS.filter((path) => existsSync(each.root + path)),
      }));
  }

  /** Returns the mounted paths of a Compose service's container, also of a stopped one. */
  async mountsOf(service: string): Promise<readonly string[] | undefined> {
    const label = [`repository=${this.#name}`, `com.docker.compose.service=${service}`];
    const path = `/containers/json?all=1&filters=${encodeURIComponent(JSON.stringify({ label }))}`;
    const found = await this.#hosts[0]!.getJson<{ Mounts: { Destination: string }[] }[]>(path);
    return found[0]?.Mounts.map(({ Destination }) => Destination);
  }

  /** From now on, the running containers count as kept. */
  async markContainers(): Promise<void> {
    this.#marked = await this.containers();
  }

  /** Returns all that is compared after a step. */
  async facts(): Promise<ReadonlyMap<string, string>> {
    const facts = new Map<string, string>();
    for (const { name, labels, root, startedAt, dataPaths } of await this.containers()) {
      facts.set(name, this.#marked.some((old) => old.startedAt === startedAt) ? "kept" : "started");
      facts.set(`${name} image`, labels["version"] ?? "");
      facts.set(`${name} setting`, labels["setting"] ?? "");
      for (const path of dataPaths) facts.set(`${name} ${path}`, filesIn(root + path).join());
      if (existsSync(`${root}/app.conf`))
        facts.set(`${name} /app.conf`, readFileSync(`${root}/app.conf`, "utf8"));
    }
    for (const key of ["one", "two"]) {
      const path = `data/volumes/${this.#name}_${key}/_data`;
      const files = this.#hosts.flatMap(({ directory }) => filesIn(join(directory, path)));
      facts.set(`volume ${key}`, files.join());
    }
    return facts.set("./data", filesIn(join(this.folder.path, "data")).join());
  }
}

export function filesIn(directory: string): readonly string[] {
  return existsSync(directory) ? readdirSync(directory).sort() : [];
}
