// Gives echarts' one-file build the types of its package.
declare module "echarts/dist/echarts.esm.min.mjs" {
  export { init } from "echarts";
}
