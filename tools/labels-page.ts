/** Generates the reference of labels and `x-skein` from the table of labels. A test fails if it is stale. */
import { writeFileSync } from "node:fs";
import { settingsSchema } from "../src/features/compose/core/x-skein/schema.ts";
import { KEYS_PAGE, PAGE, SCHEMA, labelsPage } from "./labels-page/render.ts";

for (const page of [PAGE, KEYS_PAGE]) writeFileSync(page, await labelsPage(page));
writeFileSync(SCHEMA, settingsSchema());
