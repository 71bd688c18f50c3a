import type { IncidentJson } from "../../../src/api/json/incident-json.ts";
import { deepEqual } from "../../../src/base/object/deep-equal.ts";
import type { Summary } from "../../../src/model/board/messages.ts";
import { siteStateText } from "../../../src/model/board/site-state.ts";
import type { BoardTraffic } from "../../../src/model/board/traffic.ts";
import { PROBE_AGENT } from "../../../src/model/proxy/probes.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { send } from "./client.ts";
import { ProxyScene } from "./scene.ts";

const rigTest = await rigTests();
const PATIENCE = { withinMs: 180_000, everyMs: 2000 };
const SERVER = `mkdir -p /www/cgi-bin; cd /www/cgi-bin
cat > index.cgi <<'END'
#!/bin/sh
while [ -e /hung ]; do sleep 1; done
if [ -e /broken ] || [ -n "$$QUERY_STRING" ]; then echo Status: 500 Error; else echo Status: 200 OK; fi; echo
END
chmod +x index.cgi; exec httpd -f -p 8000 -h /www`;
const HEALTHY = {
  broken: "working",
  closed: "running, not checked",
  hung: "working",
  pages: "working",
  scanned: "working",
};

const serviceOf = (key: string) => ({
  image: IMAGE,
  init: true,
  command: ["sh", "-c", SERVER],
  "x-skein": { route: `${key}.test:8000`, ...(key === "closed" && { route_allow: "192.0.2.1" }) },
});

async function readStates({ manager }: ProxyScene): Promise<Record<string, string>> {
  const { stdout } = await manager.skein("status", "--format", "json");
  const { sites = [] } = JSON.parse(stdout) as Summary;
  return Object.fromEntries(
    sites.map((site) => [site.name.replace(".test", ""), siteStateText(site)]),
  );
}

rigTest(
  "sites: hangs and errors are outages without a visitor, but a scanner is none",
  async (t) => {
    await using scene = await ProxyScene.up(1, 1);
    const folder = await ProjectFolder.create(scene.manager, "shop");
    const services = Object.fromEntries(Object.keys(HEALTHY).map((key) => [key, serviceOf(key)]));
    const visit = (key: string, path = "/") => send({ ...scene.target(`${key}.test`), path });
    const untilStates = async (wanted: object, act?: () => Promise<unknown>) => {
      const startMs = performance.now();
      let states = {};
      const isReached = async () => {
        await act?.();
        return deepEqual((states = await readStates(scene)), wanted);
      };
      await until("the sites have their states", isReached, PATIENCE).finally(() =>
        t.log(`${JSON.stringify(states)} after ${Math.round(performance.now() - startMs)} ms`),
      );
    };
    const changeFaults = async (command: string) => {
      for (const key of ["hung", "broken"])
        await scene.manager.host.docker(
          "exec",
          ...(await scene.containers(`shop_${key}`)),
          command,
          `/${key}`,
        );
    };
    await folder.write("compose.yaml", JSON.stringify({ services }));
    await folder.run("skein up");
    await untilStates(HEALTHY);
    const { stdout } = await folder.attempt("skein up");
    t.regex(
      stdout,
      /Release 1 of shop is deployed\.\n {2}https:..broken\.test\n.*\(not checked\)\n/,
    );

    await changeFaults("touch");
    for (let count = 0; count < 8; count++) t.is((await visit("scanned", "/?bug")).status, 500);
    const headers = { "user-agent": PROBE_AGENT };
    t.is((await send({ ...scene.target("closed.test"), headers })).status, 403);
    t.is((await visit("closed")).status, 403);
    const failing = { ...HEALTHY, hung: "failing", broken: "failing", pages: "failing" };
    await untilStates(failing, () => visit("pages", "/?bug"));
    const status = await folder.attempt("skein status");
    t.log(status.stdout);
    t.is(status.code, 3);
    t.regex((await folder.attempt("skein up")).stderr, /WARNING: .*shop_broken runs, but .* 500/);

    await changeFaults("rm");
    await visit("pages");
    await untilStates(HEALTHY);
    const incidents = await scene.manager.read<IncidentJson[]>("/skein/incidents");
    t.deepEqual(incidents.flatMap(({ Sites }) => Sites).sort(), [
      "broken.test",
      "hung.test",
      "pages.test",
    ]);
    const traffic = await scene.manager.read<BoardTraffic>("/board/api/traffic/hour/broken.test");
    t.deepEqual(traffic.samples, [], "probes are not counted");
  },
);
