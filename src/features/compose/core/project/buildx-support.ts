import { compareNames } from "../../../../model/board/text.ts";
import type { Build } from "./build.ts";

type BuildKeys = Pick<Build, "extra_hosts" | "network" | "privileged" | "entitlements">;

/** The keys that an older `buildx bake` rejects or silently drops. Source: buildx's release notes. */
const RECENT_KEYS: readonly (readonly [string, string, (build: BuildKeys) => boolean])[] = [
  ["extra_hosts", "0.25", ({ extra_hosts: hosts = [] }) => hosts.length > 0],
  ["network", "0.17", ({ network = "default" }) => network !== "default"],
  ["privileged", "0.17", ({ privileged }) => privileged === true],
  ["entitlements", "0.17", ({ entitlements = [] }) => entitlements.length > 0],
];

export interface BuildxNeed {
  readonly field: string;
  readonly version: string;
}

export function buildxNeeds(service: string, build: BuildKeys): readonly BuildxNeed[] {
  return RECENT_KEYS.flatMap(([key, version, isUsed]) =>
    isUsed(build) ? { field: `services.${service}.build.${key}`, version } : [],
  );
}

/** Takes the output of `docker buildx version`. A build without a number, or with 0.0.0, passes. */
export function buildxProblem(needs: readonly BuildxNeed[], output: string): string | undefined {
  const [, found = "0.0"] = /buildx v?(\d+\.\d+)/.exec(output) ?? [];
  const unmet = needs.find(({ version }) => compareNames(found, version) < 0);
  if (found === "0.0" || !unmet) return undefined;
  return `${unmet.field}: needs buildx ${unmet.version} or newer, and this machine has ${found}. Install docker-buildx-plugin from Docker's own repository, or remove the key`;
}
