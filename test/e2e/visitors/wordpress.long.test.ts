// Load: busy
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { LOGIN, USER_LINE } from "../../features/proxy/users.ts";
import { commitSeed } from "../../random-runs/first-seed.ts";
import type { Answer } from "../proxy/client.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { excessFailures, failureText, isServed, lengthOf, secondsText } from "../year/costs.ts";
import { VOLUMES, type Absence, type Allowance } from "../year/evidence.ts";
import type { Server } from "../year/server.ts";
import type { Habits, Visitors } from "../year/visitors.ts";
import { VisitedScene } from "./scene.ts";

const rigTest = await rigTests();

const SITE = "blog.internal";
const FORM = { "content-type": "application/x-www-form-urlencoded" };
const INSTALLATION = {
  host: SITE,
  path: "/wp-admin/install.php?step=2",
  headers: FORM,
  body: "weblog_title=Blog&user_name=anna&admin_email=anna@blog.internal",
  timeoutMs: 120_000,
};
/** WordPress refuses a comment that it already has, so a form that arrives twice fails. */
const COMMENTING: Habits = {
  sites: [SITE],
  meanGapMs: 400,
  formOf: (id) => ({
    path: "/wp-comments-post.php",
    headers: FORM,
    body: `comment_post_ID=1&author=Ben&email=ben@blog.internal&comment=Number+${id}`,
  }),
  versionOf: ({ status, headers, text }, isOrder) => {
    const isGood = isOrder
      ? status === 302 && /#comment-\d+$/.test(headers.location ?? "")
      : status === 200 && /Hello world!.*<\/html>/s.test(text);
    return isGood ? Number(headers["x-release"]) : undefined;
  },
};

interface BlogEvent {
  readonly allowance: Allowance;
  readonly run: (scene: VisitedScene, visitors: Visitors) => Promise<Absence | undefined>;
}

const EVENTS: Readonly<Record<string, BlogEvent>> = {
  "a move": {
    allowance: {},
    run: async (scene) => {
      await scene.hosts.sh(`skein volume move ${VOLUMES[0]} ${(await scene.roles()).third.name}`);
      return undefined;
    },
  },
  "a stop-first release": {
    allowance: {},
    run: (scene) => scene.hosts.sh("RELEASE=2 skein up").then(() => undefined),
  },
  "a reboot": { allowance: {}, run: loseHome("reboot") },
  "a power cut": { allowance: { failures: "early forms" }, run: loseHome("cutPower") },
};

rigTest(
  "waiting: WordPress fails only the comments of the first seconds of a power cut",
  async (t) => {
    t.timeout(1_800_000);
    await using scene = await VisitedScene.up();
    await scene.deploy("blog", ["wordpress-apache", "mariadb"]);
    await scene.untilAnswered(INSTALLATION, /Success!|Already Installed/);
    using visitors = scene.invite(commitSeed(), COMMENTING);
    await scene.explain(visitors, async () => {
      const failures: string[] = [];
      await scene.untilServed(visitors);
      for (const [name, { allowance, run }] of Object.entries(EVENTS)) {
        await scene.untilCopied();
        const startMs = Date.now();
        const lost = await run(scene, visitors);
        await scene.untilServed(visitors);
        await visitors.finish(new Set(lost && [lost.host]));

        const visits = visitors.since(startMs).filter(({ host }) => host !== lost?.host);
        const served = visits.filter(isServed);
        const wait = secondsText(Math.max(...served.map(lengthOf)));
        t.log(
          `${name}: ${visits.length - served.length} of ${visits.length} failed, longest wait ${wait}`,
        );
        const excess = excessFailures(visits, allowance, lost ? [lost] : []);
        failures.push(...excess.map((visit) => `${name}: ${failureText(visit)}`));
      }
      t.deepEqual(failures, []);
      t.is(visitors.visits.findLast(isServed)?.version, 2);
      return t.passed;
    });
  },
);

rigTest(
  "maintenance: a stopped WordPress has its page, and no request fails after the start",
  async (t) => {
    t.timeout(900_000);
    await using scene = await VisitedScene.up();
    await scene.deploy("blog", ["wordpress-apache", "mariadb"]);
    await scene.untilAnswered(INSTALLATION, /Success!|Already Installed/);
    const staff = { secrets: ["staff"], "x-skein": { route_auth: "staff" } };
    const override = { services: { wordpress: staff }, secrets: { staff: { file: "staff" } } };
    await writeFile(join(scene.hosts.folder, "staff"), USER_LINE);
    await writeFile(join(scene.hosts.folder, "compose.override.yaml"), JSON.stringify(override));
    await scene.hosts.sh("skein up");
    const visit = (headers = {}): Promise<readonly Answer[]> =>
      Promise.all(scene.servers.map((server) => scene.send(server, { host: SITE, headers })));

    await scene.hosts.sh("skein stop wordpress");
    const startMs = Date.now();
    for (const answer of await visit(LOGIN))
      t.like(answer, { status: 503, text: "<style>p{color:red}</style><p>Back at noon" });
    t.log(`the page took ${Date.now() - startMs} ms`);
    for (const { status } of await visit()) t.is(status, 401);
    t.is(
      await scene.hosts.sh("skein compose run --rm -T wordpress echo works 2>/dev/null"),
      "works",
    );

    for (const statuses of await statusesDuring(scene, "skein start"))
      t.regex(statuses, /^(503 )*(200 )+$/);

    await scene.hosts.sh("skein compose scale wordpress=0");
    await until("all proxies have the page", async () =>
      (await visit(LOGIN)).every(({ status }) => status === 503),
    );
    for (const statuses of await statusesDuring(scene, "skein compose scale wordpress=1"))
      t.regex(statuses, /^(503 )*(200 )+$/);
  },
);

/** Returns what each server answers from the start of `line` until its first 200 after the end. */
async function statusesDuring(scene: VisitedScene, line: string): Promise<readonly string[]> {
  let isOver = false;
  const command = scene.hosts.sh(line).finally(() => (isOver = true));
  const follow = async (server: Server): Promise<string> => {
    let statuses = "";
    for (let isLast = false; !isLast;) {
      await sleep(100);
      const { status } = await scene.send(server, { host: SITE, headers: LOGIN });
      statuses += `${status} `;
      isLast = isOver && status !== 503;
    }
    return statuses;
  };
  return (await Promise.all([Promise.all(scene.servers.map(follow)), command]))[0];
}

/** The host stays away until the site works without it. */
function loseHome(fault: "reboot" | "cutPower"): BlogEvent["run"] {
  return async (scene, visitors) => {
    const { home } = await scene.roles();
    await sleep(2000); // Visitors before the fault.
    const startMs = Date.now();
    await scene.without(home, () => home[fault](() => scene.untilServed(visitors)));
    return { host: home.name, startMs, endMs: Date.now() };
  };
}
