import type { ServerResponse } from "node:http";
import test, { type ExecutionContext } from "ava";
import { TASK_ID_LABEL } from "../../../../src/worker/engine/docker/docker-events.ts";
import { isTemporary } from "../../../../src/worker/engine/engine.ts";
import { StandInEngine } from "../../../api/support/stand-in-engine.ts";
import { engineTask } from "../../../conformance/engine-fixture.ts";
import { connectedEngine } from "./connected-engine.ts";
import { INTERRUPTED } from "../../../../src/model/status/stored-texts.ts";

const NEVER = new AbortController().signal;
const TASK = engineTask({ image: "web" });
const [EARLIER, STARTED, LATER] = [1, 2, 3].map((day) => `2024-01-0${day}T00:00:00Z`);

interface History {
  /** Actions of the container's events. `restart` ends the event stream instead. */
  readonly events?: readonly string[];
  /** Undefined for an engine without the default network. */
  readonly engineStart?: string | undefined;
  readonly hasLiveRestore?: boolean;
  readonly isStopping?: boolean;
  readonly exitCode?: number;
}

/** Returns the error that `wait` reports for a container that has exited, by default with 0. */
async function errorAfter(t: ExecutionContext, history: History): Promise<string | undefined> {
  const { events = [], engineStart, hasLiveRestore, isStopping = false, exitCode = 0 } = history;
  const server = await StandInEngine.open("1.47");
  const Config = { Labels: { [TASK_ID_LABEL]: TASK.id } };
  let stream: ServerResponse | undefined;
  server.handler = ({ url = "" }, response) => {
    const send = (body: object): unknown => response.end(JSON.stringify(body));
    if (url.includes("/events")) (stream = response).flushHeaders();
    else if (url.includes("/containers/"))
      send({ Config, State: { StartedAt: STARTED, ExitCode: exitCode } });
    else if (isStopping) response.destroy();
    else if (url.endsWith("/info")) send({ LiveRestoreEnabled: hasLiveRestore });
    else if (engineStart === undefined) response.writeHead(404).end();
    else send({ Created: engineStart });
  };
  const engine = connectedEngine(t, server);
  const seen = (taskId?: string): Promise<unknown> =>
    new Promise((done) => engine.watchStarts((id) => id === taskId && done(id)));
  const emit = (Action: string, id: string): unknown =>
    stream?.write(
      `${JSON.stringify({ Action, Actor: { Attributes: { [TASK_ID_LABEL]: id } } })}\n`,
    );
  await seen();
  for (const action of events) {
    if (action === "restart") stream?.end();
    else emit(action, TASK.id);
    if (action !== "restart") emit("start", "marker");
    await seen(action === "restart" ? undefined : "marker");
  }
  return (await engine.wait(TASK, NEVER)).error;
}

const INTERRUPTIONS: Readonly<Record<string, History>> = {
  "a signal from a stopping engine": { events: ["kill", "die"], isStopping: true },
  "a signal and a restart": { events: ["kill", "die", "restart"], engineStart: EARLIER },
  "a restart that enables live restore": { events: ["kill", "restart"], hasLiveRestore: true },
  "a restart without events": { events: ["start", "restart"], engineStart: LATER },
  "a reboot": { engineStart: LATER },
  "a reboot without the default network": {},
};

for (const [title, history] of Object.entries(INTERRUPTIONS)) {
  test(`Interruptions: an exit with 0 fails after ${title}`, async (t) => {
    t.is(await errorAfter(t, history), `task: ${INTERRUPTED}`);
  });
}

const COMPLETIONS: Readonly<Record<string, History>> = {
  "just before a shutdown": { events: ["die"], isStopping: true },
  "just before a restart": { events: ["die", "restart"], engineStart: LATER },
  "after docker stop": { events: ["kill", "die"], engineStart: EARLIER },
  "while the daemon was down": { engineStart: EARLIER },
  "while events were lost": { events: ["start", "restart"], engineStart: EARLIER },
  "during a live restore": { engineStart: LATER, hasLiveRestore: true },
  "after the clock was set back": { events: ["start"], engineStart: LATER },
};

for (const [title, history] of Object.entries(COMPLETIONS)) {
  test(`Interruptions: an exit with 0 ${title} completes`, async (t) => {
    t.is(await errorAfter(t, history), undefined);
  });
}

const EXITS_WITH_255: Readonly<Record<string, readonly [History, boolean]>> = {
  "after a power cut": [{ engineStart: LATER }, true],
  "after a power cut with live restore": [{ engineStart: LATER, hasLiveRestore: true }, true],
  "after a crash of the engine": [{ events: ["start", "restart"], engineStart: LATER }, true],
  "while the daemon was down": [{ engineStart: EARLIER }, false],
  "just before a restart": [{ events: ["die", "restart"], engineStart: LATER }, false],
  "after the clock was set back": [{ events: ["start"], engineStart: LATER }, false],
};

for (const [title, [history, isInterrupted]] of Object.entries(EXITS_WITH_255)) {
  const result = isInterrupted ? "is an interruption" : "is the program's own";
  test(`Interruptions: an exit with 255 ${title} ${result}`, async (t) => {
    const error = await errorAfter(t, { ...history, exitCode: 255 });
    t.is(error, `task: non-zero exit (255)${isInterrupted ? `: ${INTERRUPTED}` : ""}`);
  });
}

test("Interruptions: without events, a stopping engine postpones the decision", async (t) => {
  t.true(isTemporary(await t.throwsAsync(errorAfter(t, { isStopping: true }))));
});
