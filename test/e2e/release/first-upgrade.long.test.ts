// Load: alone
// A leader of the first release moves the tasks of a daemon whose restart takes over 2 s.
import { testUpgradesFrom } from "./rolling-upgrade.ts";

testUpgradesFrom("1659a7a");
