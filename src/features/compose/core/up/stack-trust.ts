// An image that a deployer chose reaches only specs that a deployer could deploy, and each of those
// records that origin in a label. So the origin is still known when such a spec later needs an admin.

import type { Service, ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { hasDigest, isPinOf, type Pin } from "../../../../model/images/pins.ts";
import { hasDeployersImage, serviceKeyOf } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { Delegation } from "../../../../model/projects/delegation.ts";
import { pinOfSpec, taggedPinOf } from "../spec-image.ts";

/** Why specs need an admin, by service name. */
export type Privileges = ReadonlyMap<string, string>;

export interface ReviewedSpecs {
  readonly specs: readonly ServiceSpec[];
  readonly privileges: Privileges;
}

interface Reviewed {
  readonly key: string;
  readonly tag: string;
  readonly isPrivileged: boolean;
}

/** The services for which an admin's command may use what deployers wrote: those that no reviewed spec gives privileges. */
export class StackTrust implements Delegation {
  keys: ReadonlySet<string> = new Set();
  tags: ReadonlySet<string> = new Set();
  /** For messages. */
  readonly deployer: string;
  readonly #stack: string;
  readonly #deployed: Privileges;
  readonly #reviewed: Reviewed[] = [];
  readonly #lookedUp = new Set<string>();

  /** `deployer` is empty if its name is unknown. */
  constructor(stack: string, deployer: string, deployed: ReviewedSpecs) {
    this.#stack = stack;
    this.#deployed = deployed.privileges;
    this.deployer = deployer === "" ? "a deployer" : `the deployer ${deployer}`;
    this.addSpecs(deployed);
  }

  /** Adds specs that the command is about to deploy. */
  addSpecs({ specs, privileges }: ReviewedSpecs): void {
    for (const spec of specs) {
      const isPrivileged = privileges.has(spec.Name ?? "");
      this.#reviewed.push({ key: this.keyOf(spec), tag: taggedPinOf(spec).tag, isPrivileged });
    }
    const unprivileged = (field: "key" | "tag"): ReadonlySet<string> => {
      const names = new Set(this.#reviewed.map((each) => each[field]));
      for (const each of this.#reviewed) if (each.isPrivileged) names.delete(each[field]);
      return names;
    };
    [this.keys, this.tags] = [unprivileged("key"), unprivileged("tag")];
  }

  /** Adds an image that this command has got from its registry. */
  addLookup({ reference }: Pin): void {
    this.#lookedUp.add(reference);
  }

  keyOf({ Name: name = "", Labels: labels }: ServiceSpec): string {
    return serviceKeyOf(this.#stack, name, labels);
  }

  /** True if a deployed service may pass its image and volumes on to its next spec. */
  keeps({ Spec: spec }: Service): boolean {
    return this.#isAdmins(spec) || this.keys.has(this.keyOf(spec));
  }

  /** Like `keeps`, but also false if a deployer has labelled another repository's image with the tag. */
  keepsImage(service: Service): boolean {
    const { tag, pin } = taggedPinOf(service.Spec);
    return this.keeps(service) && (isPinOf(tag, pin) || !hasDeployersImage(service.Spec.Labels));
  }

  /** True if a deployed service may give its image to other services with that tag. */
  sharesImage({ Spec: spec }: Service): boolean {
    return this.#isAdmins(spec) || this.tags.has(taggedPinOf(spec).tag);
  }

  /** Labels the successor of `former` if a deployer may have chosen its digest. */
  withOrigin(spec: ServiceSpec, former: Service | undefined): ServiceSpec {
    const { tag, pin } = taggedPinOf(spec);
    const { reference } = pin;
    const isDelegated = this.keys.has(this.keyOf(spec)) || this.tags.has(tag);
    const isStored = hasDigest(reference) && !hasDigest(tag) && !this.#lookedUp.has(reference);
    const isUnchanged = former && pinOfSpec(former.Spec).reference === reference;
    if (!isDelegated || !isStored || (isUnchanged && !hasDeployersImage(former.Spec.Labels)))
      return spec;
    return { ...spec, Labels: { ...spec.Labels, [LABELS.deployersImage.key]: "true" } };
  }

  /** An unprivileged service never counts, because other clients drop the labels and keep the image. */
  #isAdmins({ Name: name = "", Labels: labels }: ServiceSpec): boolean {
    return this.#deployed.has(name) && !hasDeployersImage(labels);
  }
}
