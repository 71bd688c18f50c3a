import { shortened } from "../../base/text.ts";
import { RECEIVERS, RECEIVER_MARK, type Receiver } from "../../model/status/alert-targets.ts";
import { MAX_TEXT_LENGTH, type Post } from "./posts.ts";

/** Matched against the host name and the path. */
const KNOWN_URLS: readonly (readonly [RegExp, Receiver])[] = [
  [/^hooks\.slack(-gov)?\.com\/services\//, "slack"],
  // Mattermost.
  [/\/hooks\/[a-z\d]{26}$/, "slack"],
  [/^(\w+\.)?discord(app)?\.com\/.*\/slack\/?$/, "slack"],
  [/^(\w+\.)?discord(app)?\.com\//, "discord"],
  [/^[^/]+\.(webhook\.office|logic\.azure|api\.powerplatform)\.com\//, "teams"],
  [/^chat\.googleapis\.com\//, "google-chat"],
  [/^ntfy\./, "ntfy"],
];

export function receiverOf(url: string): Receiver {
  const { hostname, pathname, hash } = new URL(url);
  return (
    RECEIVERS.find((each) => hash === RECEIVER_MARK + each) ??
    KNOWN_URLS.find(([pattern]) => pattern.test(hostname + pathname))?.[1] ??
    "json"
  );
}

/** True if the posts of 0.5.0 would not arrive there. */
export function needsChatFormats(url: string): boolean {
  const { username, password } = new URL(url);
  return username + password !== "" || !["json", "slack", "ntfy"].includes(receiverOf(url));
}

/** Returns the body that the URL's receiver accepts. No body can mention a user. */
export function bodyFor(url: string, post: Post): string {
  const { cluster, title, detail } = post;
  const whole = `${cluster}: ${title}. ${detail}`;
  const text = shortened(whole, MAX_TEXT_LENGTH, (part) => Buffer.byteLength(part));
  switch (receiverOf(url)) {
    case "json":
      return JSON.stringify(post);
    case "slack":
      return JSON.stringify({ text: post.text });
    case "discord":
      return JSON.stringify({ content: text, allowed_mentions: { parse: [] } });
    case "google-chat":
      return JSON.stringify({ text: text.replaceAll("<", "< ") });
    case "teams":
      // A flow of the user's own has the same kind of URL, and may read the post's fields.
      return JSON.stringify({ ...post, type: "message", attachments: [cardOf(text)] });
    case "ntfy":
      return /[?&](template|tpl)=/.test(url)
        ? JSON.stringify({ ...post, title: `${cluster}: ${title}` })
        : text;
  }
}

function cardOf(text: string): object {
  const body = text.split("\n").map((line) => ({ type: "TextBlock", text: line, wrap: true }));
  return {
    contentType: "application/vnd.microsoft.card.adaptive",
    content: { type: "AdaptiveCard", version: "1.2", body },
  };
}
