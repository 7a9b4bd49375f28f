require('./release')('index.js');
