import { rigTests } from "../rig/guard.ts";
import { surviveHosts } from "./shop.ts";

const rigTest = await rigTests();

rigTest(
  "standby: a site with Postgres returns without a command after its host is switched off",
  (t) => surviveHosts(t, 1),
);
