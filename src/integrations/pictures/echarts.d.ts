// The types of echarts' one-file build: those of its package.
declare module "echarts/dist/echarts.esm.min.mjs" {
  export { init } from "echarts";
}
