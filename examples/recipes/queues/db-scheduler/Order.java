record Order(int id, String customer, int cents) {}
