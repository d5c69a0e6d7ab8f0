// Opens the renderer with the real kustomize and helm. `TEST_KUSTOMIZE` and `TEST_HELM` name programs to use instead.
import { delimiter, dirname } from "node:path";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { type OpenRenderer, openRenderer, type RendererParts } from "../../src/integrations/rendering/index.ts";
import { programsFor } from "../cluster/build.ts";
import { condaProgram } from "./conda.ts";

/** The one that the image has. */
export const kustomizeVersion = "5.8.1";

/** For PATH: the folders of both programs. */
export async function renderingPath(): Promise<string> {
  const helm =
    process.env.TEST_HELM ||
    (await programsFor({ environment: process.env, say: console.error }, ["helm"])).get("helm");
  return [await condaProgram("kustomize", kustomizeVersion), helm ?? ""]
    .map((program) => dirname(program))
    .join(delimiter);
}

/** Close it when the test ends. */
export async function realRenderer(parts: Partial<RendererParts> = {}): Promise<OpenRenderer> {
  return plainRenderer({ searchPath: await renderingPath(), ...parts });
}

/** Without programs: it lists any app's inputs, and renders plain directories. */
export function plainRenderer(parts: Partial<RendererParts> = {}): OpenRenderer {
  return openRenderer({ searchPath: "", clock: systemClock, chartRepositories: () => [], ...parts });
}
