import test from "ava";
import { skein } from "../../cli/run-in-process.ts";

test("proxy ls: a broken route is not listed as healthy", async (t) => {
  const route = {
    Path: "",
    Port: 80,
    HealthyTasks: 2,
    DesiredTasks: 2,
    Certificate: "valid",
    ExpiresAt: "",
  };
  const Routes = [
    { ...route, Host: "a.example.org", ServiceName: "web", Broken: false },
    { ...route, Host: "b.example.org", ServiceName: "lonely", Broken: true },
  ];
  const json = { State: "running", Summary: "", Routes, Problems: [] };

  const { stdout } = await skein(["proxy", "ls"], { routes: { "GET /skein/proxy": { json } } });

  t.regex(stdout, /web +80 +2\/2 +valid\n.*lonely +80 +broken +valid\n/);
});
