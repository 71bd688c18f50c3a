import { isRecord } from "../../../src/base/object/is-record.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import type { Answer, Send } from "./scene.ts";

export const inStack = (stack: string): object => ({ Labels: { [STACK_LABEL]: stack } });
export const task = (TaskTemplate: object): object => ({ TaskTemplate });
export const container = (ContainerSpec: object): object => task({ ContainerSpec });
export const label = (key: string, value: string): object => ({ Labels: { [key]: value } });
export const volume = (Source: string, VolumeOptions?: object): object =>
  container({ Mounts: [{ Type: "volume", Source, Target: "/data", VolumeOptions }] });
export const network = (Target: string, ...Aliases: string[]): object =>
  task({ Networks: [{ Target, Aliases }] });
export const port = (PublishedPort: number, PublishMode = "ingress"): object => ({
  EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort, PublishMode }] },
});
export const secret = (SecretID: string, SecretName: string): object =>
  container({ Secrets: [{ SecretID, SecretName, File: { Name: "key", UID: "0", GID: "0" } }] });

export const BIND = container({ Mounts: [{ Type: "bind", Source: "/srv", Target: "/host" }] });

/** Parts of a spec that reach the host, each with the field that its refusal names. */
export const HOST_ACCESS: readonly (readonly [part: object, field: string])[] = [
  [BIND, "Mounts.Type"],
  [volume("shop_data", { DriverConfig: { Options: { o: "bind", device: "/srv" } } }), "Options"],
  [volume("shop_data", { DriverConfig: { Name: "local-persist" } }), "DriverConfig"],
  [network("host"), "Networks"],
  [port(8080, "host"), "PublishMode"],
  [container({ CapabilityAdd: ["CAP_SYS_ADMIN"] }), "CapabilityAdd"],
  [container({ Privileges: { Seccomp: { Mode: "unconfined" } } }), "Privileges.Seccomp"],
  [container({ Privileges: { AppArmor: { Mode: "disabled" } } }), "Privileges.AppArmor"],
  [container({ Privileges: { SELinuxContext: { Disable: true } } }), "Privileges.SELinuxContext"],
  [container({ Sysctls: { "net.ipv4.ip_forward": "1" } }), "Sysctls"],
  [container({ Ulimits: [{ Name: "rtprio", Soft: 99, Hard: 99 }] }), "Ulimits"],
  [container({ OomScoreAdj: -1000 }), "OomScoreAdj"],
  ...["skein.post-start", "skein.pre-stop"].map(
    (key) => [container(label(key, '[{"command":["a"],"privileged":true}]')), key] as const,
  ),
  [task({ LogDriver: { Name: "syslog" } }), "LogDriver"],
  ...Object.entries({
    "skein.privileged": "true",
    "skein.device": "/dev/null",
    "skein.gpus": "all",
    "skein.pid": "host",
    "skein.ipc": "host",
    "skein.userns": "host",
    "skein.runtime": "other",
    "skein.cgroup-parent": "other",
    "skein.security-opt": "seccomp=unconfined",
  }).map(([key, value]) => [label(key, value), key] as const),
];

export function merged(left: unknown, right: unknown): unknown {
  if (!isRecord(left) || !isRecord(right)) return right ?? left;
  const keys = Object.keys({ ...left, ...right });
  return Object.fromEntries(keys.map((key) => [key, merged(left[key], right[key])]));
}

/** A service without tasks. */
export function specOf(stack: string, key: string, ...parts: readonly object[]): unknown {
  const base = { Name: `${stack}_${key}`, Mode: { Replicated: { Replicas: 0 } } };
  return [inStack(stack), container({ Image: "app" }), ...parts].reduce(merged, base);
}

export async function read<T>(send: Send, path: string): Promise<T> {
  return JSON.parse((await send(`GET ${path}`)).text) as T;
}

/** Replaces the spec, at the object's current version. */
export async function update(send: Send, path: string, spec: unknown, query = ""): Promise<Answer> {
  // A rotated secret's base name reads the version of another object, which never fits.
  for (let attempt = 1; ; attempt++) {
    const { Version } = await read<{ Version?: { Index: number } }>(send, path);
    const answer = await send(`POST ${path}/update?version=${Version?.Index ?? 0}${query}`, spec);
    if (attempt === 5 || !answer.text.includes("out of sequence")) return answer;
  }
}

export async function share(admin: Send, stack: string, shares: string): Promise<Answer> {
  const { Spec } = await read<{ Spec: object }>(admin, "/swarm");
  return update(admin, "/swarm", merged(Spec, label(`skein.share.${stack}`, shares)));
}
