export default {
  reporter: "line",
  use: { baseURL: "http://localhost:3000", launchOptions: { executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium" } },
};
