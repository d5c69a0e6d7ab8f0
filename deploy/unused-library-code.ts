// Leaves code of libraries out of the build that would run, but whose result the bot never uses.
import { readFileSync } from "node:fs";
import type { Plugin } from "esbuild-wasm";

const debugLine = /^ *this\.logger\.debug\(`[\w ]+: \$\{JSON\.stringify\(redact\(\w+\)\)\}`\);$/gm;

/** The bot drops the client's debug lines. For them, it copies each request and each answer, at any log level. */
export const withoutSlackDebugLines: Plugin = {
  name: "without-slack-debug-lines",
  setup(building) {
    building.onLoad({ filter: /@slack.web-api.dist.WebClient\.js$/ }, ({ path }) => {
      const text = readFileSync(path, "utf8");
      const contents = text.replace(debugLine, "");
      if (contents !== text) return { contents };
      return {
        errors: [{ text: "The debug lines of Slack's client have changed. See deploy/unused-library-code.ts." }],
      };
    });
  },
};

/**
 * client-node sets up a class for each of 750 Kubernetes types at the start. The bot uses only their TypeScript types,
 * and an import of a class fails the build. `loadYaml` reads only kubeconfigs, which have no class.
 */
export const withoutKubernetesModels: Plugin = {
  name: "without-kubernetes-models",
  setup(building) {
    building.onLoad({ filter: /client-node.dist.gen.models.(all|ObjectSerializer)\.js$/ }, ({ path }) => ({
      contents: path.endsWith("all.js")
        ? "export {};"
        : "export class ObjectSerializer { static deserialize(data) { return data; } }",
    }));
  },
};
