import { rigTests } from "../rig/guard.ts";
import { surviveHost } from "./shop.ts";

const rigTest = await rigTests();

rigTest(
  "standby: a site with Postgres returns without a command after its host is switched off",
  surviveHost,
);
