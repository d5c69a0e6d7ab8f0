// Removes the debug lines in which Slack's client copies and serializes each request and response.
// The client does that at every log level, and the bot's logger for it discards debug lines.
import { readFileSync } from "node:fs";
import type { Plugin } from "esbuild-wasm";

const debugLine = /^ *this\.logger\.debug\(`http request \w+: \$\{JSON\.stringify\(redact\(\w+\)\)\}`\);$/gm;

export const withoutSlackDebug: Plugin = {
  name: "without-slack-debug",
  setup(building) {
    building.onLoad({ filter: /\/@slack\/web-api\/dist\/WebClient\.js$/ }, ({ path }) => ({
      // An empty statement, in case the line is the body of an `if`.
      contents: readFileSync(path, "utf8").replaceAll(debugLine, ";"),
    }));
  },
};
