/** The password is `sesame`. */
export const USER = {
  name: "ann",
  hash: "$2y$04$mo0PHqa0KgNF02NYTQLe7OtU7NiowHXjfvK8sWg44U2ew/Kvnsjmq",
};
export const USER_LINE = `${USER.name}:${USER.hash}\n`;
export const LOGIN = { authorization: `Basic ${btoa("ann:sesame")}` };
