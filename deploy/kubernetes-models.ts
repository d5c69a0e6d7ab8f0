// Leaves the model classes of @kubernetes/client-node out of the bundle: half a megabyte that each start would read.
// The bot handles objects as plain JSON. Only `loadYaml` looks a model up, for a kubeconfig, which has none.
import { basename } from "node:path";
import type { Plugin } from "esbuild-wasm";

/** The bot may import only these values from the client. The others need the models. A test holds it to that. */
export const exportsWithoutModels: readonly string[] = ["KubeConfig", "loadYaml"];

export const withoutKubernetesModels: Plugin = {
  name: "without-kubernetes-models",
  setup(building) {
    building.onLoad({ filter: /\/@kubernetes\/client-node\/dist\/gen\/models\/\w*V\d\w+\.js$/ }, ({ path }) => ({
      contents: `export const ${basename(path, ".js")} = undefined;`,
    }));
  },
};
