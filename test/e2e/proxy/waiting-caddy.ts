import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { ExecutionContext } from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { WaitFiles } from "../../../src/features/proxy/node/waits/wait-files.ts";
import { WaitingRoom } from "../../../src/features/proxy/node/waits/waiting-room.ts";
import { NodeRole } from "../../../src/model/generated/types.ts";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { serve } from "../../../src/system/rpc.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import { until } from "../rig/shell.ts";
import { caddyProgram } from "./caddy-image.ts";
import { send, type Answer, type Target } from "./client.ts";
import { LocalCaddy, OTHER_SITES } from "./local-caddy.ts";
import { ok } from "../../../src/base/result.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";

const SERVICE = "web";

/** Caddy and a node's waiting room, before an application with a database. The test plays the leader. */
export class WaitingCaddy {
  readonly caddy = new LocalCaddy();
  readonly room = new WaitingRoom(realClock);
  /** The bodies of the forms that have reached the application. */
  readonly forms: string[] = [];
  /** The calls for a confirmation. Each waits until the test ends it. */
  readonly confirmations: { generation: string; end: (isSafe: boolean) => void }[] = [];
  hasDatabase = true;
  #files: WaitFiles | undefined;
  readonly #leader = localChannel(
    [
      serve(VolumesService.ConfirmWrites, async ({ generation }) => {
        if (await new Promise((end) => this.confirmations.push({ generation, end }))) return {};
        throw new OperationalError("aborted", "the data has gone back");
      }),
    ],
    { nodeId: "node", role: NodeRole.WORKER, organization: "cluster" },
  );

  static async start(
    t: ExecutionContext,
    { confirms = false, hasRules = true, isGrouped = process.env["GROUPED_SITES"] === "1" } = {},
  ): Promise<WaitingCaddy> {
    const scene = new WaitingCaddy();
    const { caddy } = scene;
    const directory = await mkdtemp(join(tmpdir(), "waits-"));
    t.teardown(async () => {
      caddy[Symbol.dispose]();
      scene.stopDaemon();
      await rm(directory, { recursive: true });
    });
    caddy.waitDirectory = hasRules ? directory : undefined;
    caddy.tallyPath = hasRules ? join(directory, "tally.log") : undefined;
    // The handlers of these settings precede the wait, and must leave it the same request.
    const protection = ok({ allowed: ["127.0.0.0/8"], users: undefined });
    const routes = [{ waits: { serviceId: SERVICE, confirms }, compresses: true, protection }];
    await caddy.start(await caddyProgram(hasRules ? "current" : "debian", directory), directory, {
      routes: isGrouped ? [...routes, ...OTHER_SITES] : routes,
    });
    caddy.respond = (request, response) =>
      void text(request).then(
        (body) => {
          const { method, url = "" } = request;
          if (method === "POST") scene.forms.push(body);
          const works = url === "/static" || (scene.hasDatabase && url !== "/bug");
          response.writeHead(url === "/missing" ? 404 : works ? 200 : 500, {
            "set-cookie": ["a=1", "b=2"],
          });
          response.end(works ? body || "page" : "no database");
        },
        () => undefined,
      );
    if (hasRules) await scene.startDaemon();
    scene.tell({});
    return scene;
  }

  async startDaemon(): Promise<void> {
    this.#files = await WaitFiles.open(this.caddy.waitDirectory!, this.room, SILENT_LOG);
  }

  stopDaemon(): void {
    this.#files?.close();
    this.#files = undefined;
  }

  tell({ isAway = false, generation = "g1" }: { isAway?: boolean; generation?: string }): void {
    this.room.update(this.#leader, {
      awayIds: isAway ? [SERVICE] : [],
      generations: { [SERVICE]: generation },
    });
  }

  setAway(isAway: boolean): void {
    this.hasDatabase = !isAway;
    this.tell({ isAway });
  }

  send(request: Partial<Target> = {}): Promise<Answer> {
    return send({ ...this.caddy.target, timeoutMs: 90_000, ...request });
  }

  untilWaiting(count: number): Promise<unknown> {
    return until(`${count} requests wait`, () => this.room.size === count);
  }

  async nextConfirmation(): Promise<WaitingCaddy["confirmations"][number]> {
    await until("a reply waits", () => this.confirmations.length > 0);
    return this.confirmations.shift()!;
  }
}
