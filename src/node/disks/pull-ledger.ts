import { ignoreNotFound, messageOf } from "../../base/errors.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import type { Context } from "../../system/context.ts";
import { readFileIfExists, writeFileAtomically } from "../../system/real/files.ts";
import { pathOf, type DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import { JsonView } from "../../worker/engine/json-view.ts";
import { recordOf, type Listing, type PulledImage } from "../../model/disks/pulled-images.ts";

const USER_EVENTS = JSON.stringify({ type: ["image"], event: ["pull", "load", "tag"] });

interface LedgerDeps extends Pick<Context, "clock" | "log"> {
  readonly http: DockerHttp;
  readonly path: string;
}

/** Records the images that this node has pulled for tasks. If a record is lost, its image stays. */
export class PullLedger {
  readonly records = new Map<string, PulledImage>();
  readonly loaded: Promise<void>;
  readonly #deps: LedgerDeps;
  readonly #pulls = new Set<Promise<void>>();
  readonly #writes = new SerialQueue();
  #saved = "[]";

  constructor(deps: LedgerDeps) {
    this.#deps = deps;
    this.loaded = this.#load().catch(this.#warn);
  }

  /** Fails only if `pull` does. */
  recordPull(image: string, pull: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const run = async (): Promise<void> => {
      await this.loaded;
      const before = await this.list(signal).catch(() => undefined);
      await pull();
      if (before) await this.#record(image, before, signal).catch(this.#warn);
    };
    const done = run().finally(() => this.#pulls.delete(done));
    this.#pulls.add(done);
    return done;
  }

  /** Forgets each image that the user pulls, loads or tags too. Ends when the engine is lost. */
  async followUser(signal: AbortSignal): Promise<void> {
    // The engine replays its last 256 events, which covers a restart of this daemon.
    const path = pathOf("/events", { filters: USER_EVENTS, since: "1" });
    for await (const event of await this.#deps.http.stream({ path }, signal)) {
      const id = await this.#idOf(event.at("Actor", "ID").text(), signal);
      await Promise.allSettled(this.#pulls); // The event may belong to one of them.
      const atMs = Math.floor(event.at("timeNano").number() / 1e6);
      if (atMs <= (this.records.get(id)?.pulledMs ?? Infinity)) continue;
      this.records.delete(id);
      await this.save();
    }
  }

  async list(signal: AbortSignal): Promise<Listing> {
    const response = await this.#deps.http.call({ path: "/images/json?all=true" }, signal);
    const namesOf = (image: JsonView): readonly string[] =>
      ["RepoTags", "RepoDigests"]
        .flatMap((field) => texts(image.at(field)))
        .filter((name) => !name.startsWith("<none>"));
    const images = response.requireList("the Docker Engine's list of images");
    return new Map(images.map((image) => [image.at("Id").text(), namesOf(image)]));
  }

  /** Never fails, because a full disk must not stop the removal of images. */
  save(): Promise<void> {
    const write = async (): Promise<void> => {
      const text = JSON.stringify([...this.records.values()]);
      if (text !== this.#saved) await writeFileAtomically(this.#deps.path, text, "secret");
      this.#saved = text;
    };
    return this.#writes.run(write).catch(this.#warn);
  }

  async #record(image: string, before: Listing, signal: AbortSignal): Promise<void> {
    const [id, after] = await Promise.all([this.#idOf(image, signal), this.list(signal)]);
    for (const known of this.records.values()) {
      // Another pull may have added its record since the listing.
      if (!after.has(known.id) && this.#pulls.size === 1) this.records.delete(known.id);
    }
    const record = recordOf({ id, before, after, nowMs: this.#deps.clock.wallMs() }, this.records);
    if (record && after.has(id)) this.records.set(id, record);
    await this.save();
  }

  /** Returns "" if the engine does not have the image. */
  async #idOf(image: string, signal: AbortSignal): Promise<string> {
    const path = `/images/${encodeURIComponent(image)}/json`;
    const found = await this.#deps.http.call({ path }, signal).catch(ignoreNotFound);
    return found?.at("Id").text() ?? "";
  }

  async #load(): Promise<void> {
    this.#saved = (await readFileIfExists(this.#deps.path)) ?? "[]";
    for (const each of JsonView.parseStrict(this.#saved, this.#deps.path).items()) {
      const id = each.at("id").text();
      this.records.set(id, {
        id,
        names: texts(each.at("names")),
        pulledMs: each.at("pulledMs").number(),
        unusedSinceMs: each.at("unusedSinceMs").number(),
      });
    }
  }

  readonly #warn = (error: unknown): void =>
    this.#deps.log.warn("cannot keep the list of pulled images", { reason: messageOf(error) });
}

function texts(list: JsonView): readonly string[] {
  return list.items().map((item) => item.text());
}
