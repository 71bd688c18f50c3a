import { pipeline, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import type { CommandContext } from "../../../../cli/command.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { ignoreFailure, inspectOnBuilder } from "../../../images/cli/inspect-image.ts";
import type { ImageInspection } from "../../../images/cli/own-engine.ts";
import { ownerOfUser, type Owner } from "../../core/up/file-access.ts";
import type { PreparedImages } from "./project-images.ts";

const MAX_PASSWD_BYTES = 1 << 20;
/** Limits the cleanup, which Ctrl-C does not stop. */
const REMOVAL_TIMEOUT_MS = 10_000;

/** Resolves to the user of a service's containers, or to undefined if its image cannot be read. */
export type UserOf = (service: string) => Promise<Owner | undefined>;

export function serviceUsers(
  context: CommandContext,
  { project: { model }, inspections, pins }: PreparedImages,
): UserOf {
  const find: UserOf = async (key) => {
    const { user, image = "" } = model.services.get(key) ?? {};
    const numeric = user ? ownerOfUser(user, "") : undefined;
    if (numeric) return numeric;
    const [known, reference] = [inspections.get(key), model.pins?.get(key)?.reference ?? image];
    // The image of a service that is not deployed now may not be built yet, and must not be pulled by its name.
    const inspect = (): Promise<ImageInspection | undefined> =>
      known ? pins.logins.pull(reference) : inspectOnBuilder(context, reference);
    const found = known?.Id ? known : await inspect();
    if (!found?.Id) return undefined;
    const name = [user, found.Config?.User].find(Boolean) ?? "";
    return (
      ownerOfUser(name, "") ??
      ownerOfUser(name, (await readPasswd(context, found.Id).catch(ignoreFailure)) ?? "")
    );
  };
  const users = new Map<string, ReturnType<UserOf>>();
  return (key) => {
    const user = users.get(key) ?? find(key);
    users.set(key, user);
    return user;
  };
}

/** Reads the file from a container that never starts. */
async function readPasswd({ client, clock }: CommandContext, Image: string): Promise<string> {
  if (await client.isDeployer()) return "";
  const body = { Image, Entrypoint: ["unused"], HostConfig: { NetworkMode: "none" } };
  const path = `/containers/${(await client.post<{ Id: string }>("/containers/create", body)).Id}`;
  try {
    const entries = (await import("tar-stream")).extract();
    const archive = client.stream(`${path}/archive`, { path: "/etc/passwd" });
    // A failure ends the loop below.
    pipeline(Readable.from(archive), entries, () => undefined);
    for await (const entry of entries)
      return entry.header.size > MAX_PASSWD_BYTES ? "" : await text(entry as AsyncIterable<Buffer>);
    return "";
  } finally {
    await withDeadline(clock, REMOVAL_TIMEOUT_MS, new AbortController().signal, (signal) =>
      client.sendAnyway("DELETE", `${path}?v=1`, signal),
    ).catch(() => undefined);
  }
}
