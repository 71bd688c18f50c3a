import { stackProblem } from "../../api/json/stack-check-json.ts";
import type { EngineClient } from "../../cli/client/client.ts";
import type { Service, ServiceSpec } from "../../cli/engine-api/service.ts";
import { listStackObjects } from "../../compose/cli/stack/stack-labels.ts";
import { taggedPinOf } from "../../images/cli/project-pins.ts";
import { serviceKeyOf } from "../../model/labels/stack-labels.ts";
import { LABELS } from "../../model/labels/table.ts";
import type { ProjectRecord } from "../../model/generated/types.ts";
import type { Delegation } from "../model/delegation.ts";

/** Why specs need an admin, by service name. */
export type Privileges = ReadonlyMap<string, string>;

interface Reviewed {
  readonly key: string;
  readonly tag: string;
  readonly isPrivileged: boolean;
}

/** Asks the leader which specs need an admin. `planned` has the objects that they use, and that do not exist yet. */
export async function reviewSpecs(
  client: EngineClient,
  specs: readonly ServiceSpec[],
  planned: object = {},
): Promise<Privileges> {
  if (specs.length === 0) return new Map();
  const found = await client.post<unknown[]>("/swarm/review-stack", {
    ...planned,
    Services: specs,
  });
  return new Map(
    found.map((each) => stackProblem.read(each, "")).map(({ name, message }) => [name, message]),
  );
}

/** The services for which an admin's command may use what deployers wrote: those that no reviewed spec gives privileges. */
export class ProjectTrust implements Delegation {
  keys: ReadonlySet<string> = new Set();
  tags: ReadonlySet<string> = new Set();
  /** For messages. */
  readonly deployer: string;
  readonly #client: EngineClient;
  readonly #stack: string;
  readonly #reviewed: Reviewed[] = [];
  #deployed: Privileges = new Map();

  private constructor(client: EngineClient, { name, deployer }: ProjectRecord) {
    this.#client = client;
    this.#stack = name;
    this.deployer = deployer === "" ? "a deployer" : `the deployer ${deployer}`;
  }

  /** Reviews the deployed services. Returns undefined for a deployer, and if none has changed the project. */
  static async of(
    client: EngineClient,
    project: ProjectRecord | undefined,
  ): Promise<ProjectTrust | undefined> {
    if (!project?.adminState || (await client.isDeployer())) return undefined;
    const trust = new ProjectTrust(client, project);
    const services = await listStackObjects<Service>(client, "services", project.name);
    trust.#deployed = await trust.review(services.map(({ Spec: spec }) => spec));
    return trust;
  }

  /** Adds specs that the command is about to deploy. */
  async review(specs: readonly ServiceSpec[], planned?: object): Promise<Privileges> {
    const privileges = await reviewSpecs(this.#client, specs, planned);
    for (const spec of specs) {
      const { Name: name = "", Labels: labels } = spec;
      const key = serviceKeyOf(this.#stack, name, labels);
      this.#reviewed.push({ key, tag: taggedPinOf(spec).tag, isPrivileged: privileges.has(name) });
    }
    const unprivileged = (field: "key" | "tag"): ReadonlySet<string> => {
      const names = new Set(this.#reviewed.map((each) => each[field]));
      for (const each of this.#reviewed) if (each.isPrivileged) names.delete(each[field]);
      return names;
    };
    [this.keys, this.tags] = [unprivileged("key"), unprivileged("tag")];
    return privileges;
  }

  /** True if a deployed service may pass its image and volumes on to its next spec. */
  keeps({ Spec: spec }: Service): boolean {
    return (
      this.#isAdmins(spec) || this.keys.has(serviceKeyOf(this.#stack, spec.Name ?? "", spec.Labels))
    );
  }

  /** True if a deployed service may give its image to other services with that tag. */
  sharesImage({ Spec: spec }: Service): boolean {
    const key = serviceKeyOf(this.#stack, spec.Name ?? "", spec.Labels);
    // A deployer's service needs an admin for as long as it uses a revoked share.
    const staysPrivileged = this.#reviewed.every((each) => each.key !== key || each.isPrivileged);
    return (this.#isAdmins(spec) && staysPrivileged) || this.tags.has(taggedPinOf(spec).tag);
  }

  #isAdmins({ Name: name = "", Labels: labels = {} }: ServiceSpec): boolean {
    return this.#deployed.has(name) && !(LABELS.confined.key in labels);
  }
}
