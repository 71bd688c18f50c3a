/** Generates the tables of docs/reference/labels.md from the table of labels. A test fails if they are stale. */
import { writeFileSync } from "node:fs";
import { PAGE, labelsPage } from "./labels-page/render.ts";

writeFileSync(PAGE, await labelsPage());
