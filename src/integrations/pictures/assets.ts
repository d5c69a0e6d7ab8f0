// Locates the renderer and font that plots need: in node_modules, or next to the built program.
import { createRequire } from "node:module";

export const assets = {
  renderer: "@resvg/resvg-wasm/index_bg.wasm",
  font: "@expo-google-fonts/inter/400Regular/Inter_400Regular.ttf",
} as const;

export const installedAt = (asset: string): string => createRequire(import.meta.url).resolve(asset);
export const builtName = (asset: string): string => asset.split("/").at(-1) ?? asset;
