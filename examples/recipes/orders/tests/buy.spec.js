import { expect, test } from "@playwright/test";

test("a buyer is thanked", async ({ page }) => {
  await page.goto("/");
  await page.getByRole("button", { name: "Buy" }).click();
  await expect(page.getByRole("heading")).toHaveText("Thank you");
});
