// Load: busy
import { RELEASED } from "./builds.ts";
import { testUpgradesFrom } from "./rolling-upgrade.ts";

for (const release of RELEASED.slice(1)) testUpgradesFrom(release);
