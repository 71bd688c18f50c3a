/** Reads the board's stream several times, in a process of its own. Arguments: link and count. */
import { get } from "node:https";

const [link = "", count] = process.argv.slice(2);
for (let viewer = 0; viewer < Number(count); viewer++) {
  get(link.replace("/board", "/board/api/events"), { rejectUnauthorized: false }, (response) => {
    if (response.statusCode !== 200) throw new Error(`Status ${response.statusCode ?? 0}`);
    response.resume();
  });
}
